package io.raftify.samplekotlin.types

import io.raftify.samplekotlin.calls.memberWith
import io.raftify.testnode.SingleMemberNode
import org.springframework.context.ApplicationContext

/** A running member with one replicated bean. */
class Member<T : Any>(val bean: T, val context: ApplicationContext) {
    val node: SingleMemberNode = context.getBean(SingleMemberNode::class.java)
}

/** Every bean gets the same name, so that one class can stand for a later version of another. */
fun <T : Any, R> running(type: Class<T>, action: Member<T>.() -> R): R {
    val results = mutableListOf<R>()
    memberWith().withBean("bean", type).run { context ->
        context.startupFailure?.let { throw it }
        results += Member(context.getBean(type), context.sourceApplicationContext).action()
    }
    return results.single()
}

fun Throwable.messages(): String = generateSequence(this) { it.cause }.joinToString(" / ") { it.message.orEmpty() }
