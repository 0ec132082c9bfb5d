package io.raftify.replication.bytecode;

import io.raftify.replication.bytecode.CallGraph.Node;
import java.lang.reflect.Field;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Finds the uses of unreplicated fields, through which a command and a request may disturb each other unless a limit separates them. */
@NullMarked
record SharedUses(Reach reach) {

    private static final Pattern THREAD_SAFE = Pattern.compile(
            "java\\.(lang\\.String$|util\\.UUID|math\\.|time\\.)|org\\.slf4j\\.|io\\.micrometer\\.|\\S+\\.CommandContext$");

    /** Everything that can lead to such a use. */
    Set<Node> users() {
        return reach.leadingTo(reach.sites().filter(this::isSharedUse).toList());
    }

    private boolean isSharedUse(Site site) {
        Field field = reach.field(site);
        if (field == null || field.isSynthetic() || reach.state().contains(field)) {
            return false;
        }
        if (!reach.isLongLived(field) && !field.getDeclaringClass().isEnum()) {
            return false;
        }
        boolean followed = field.getType() == ObjectProvider.class
                ? reach.applicationCode()
                        .contains(ResolvableType.forField(field).getGeneric(0).toClass())
                : reach.holdsOnly(field, this::hasOnlyFollowedFields);
        return site.isAssignment() || !(followed || isThreadSafe(field.getType()));
    }

    /** The fields of the application's objects are judged one by one. Those of a lambda or of a library's superclass are not. */
    private boolean hasOnlyFollowedFields(Object value) {
        return !value.getClass().isHidden()
                && Classes.withSupertypes(AopProxyUtils.ultimateTargetClass(value))
                        .allMatch(type -> type.isInterface()
                                || type == Record.class
                                || reach.applicationCode().contains(type));
    }

    /** Whether threads can share an object of the type without a lock. */
    static boolean isThreadSafe(Class<?> type) {
        return ClassUtils.isPrimitiveOrWrapper(type)
                || type.isEnum()
                || THREAD_SAFE.matcher(type.getName()).lookingAt();
    }
}
