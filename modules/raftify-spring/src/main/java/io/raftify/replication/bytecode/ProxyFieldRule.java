package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.CallGraph.Signature;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the instructions that use a field of a bean's proxy. The proxy is an object of a subclass whose constructor never ran, so its
 * fields are null or zero. The start fails on these, so the rule reports only a receiver that is known to be a proxy.
 */
@NullMarked
record ProxyFieldRule(ClassFiles files, Application application, ApplicationCode code) {

    private static final Pattern LOOKS_UP_BEAN = Pattern.compile("org/springframework/\\S+ get(Object|Bean|If)");
    private static final String INJECTS = "Lorg/springframework/\\S+/(Bean|Autowired);";

    /** The methods of all beans, such as controllers, that use a field or a final method of a replicated bean other than {@code this}. */
    List<Signature> suspects() {
        Set<String> replicated = application.replicatedBeans().stream()
                .flatMap(bean -> BeanClasses.withSupertypes(bean.type()))
                .map(Type::getInternalName)
                .collect(Collectors.toSet());
        Set<String> notIntercepted = application.replicatedBeans().stream()
                .flatMap(bean -> Stream.of(ReflectionUtils.getAllDeclaredMethods(bean.type())))
                .filter(method -> code.contains(method.getDeclaringClass())
                        && (method.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE)) != 0
                        && !method.isSynthetic())
                .map(Method::getName)
                .collect(Collectors.toSet());
        Predicate<AbstractInsnNode> isSuspect = each -> each instanceof MethodInsnNode call
                ? call.getOpcode() != Opcodes.INVOKESTATIC
                        && replicated.contains(call.owner)
                        && notIntercepted.contains(call.name)
                : each instanceof FieldInsnNode field
                        && isOfAnObject(field.getOpcode())
                        && replicated.contains(field.owner);
        List<Signature> found = new ArrayList<>();
        for (Class<?> type : application.beanTypes()) {
            ClassNode file =
                    code.contains(type) && !replicated.isEmpty() ? files.find(Type.getInternalName(type), type) : null;
            for (MethodNode method : file != null ? file.methods : List.<MethodNode>of()) {
                if (Stream.of(method.instructions.toArray()).anyMatch(isSuspect)
                        && files.code(Objects.requireNonNull(file), method).sites().stream()
                                .anyMatch(site -> isSuspect.test(site.instruction())
                                        && !site.code().isThis(receiverOf(site)))) {
                    found.add(new Signature(type, method.name, method.desc, false));
                }
            }
        }
        return found;
    }

    /** The field that the instruction uses on a proxy; null if there is none. */
    @Nullable Field fieldAt(Reach reach, Site site) {
        Field field = isOfAnObject(site.opcode()) ? reach.field(site) : null;
        if (field == null || application.beansOf(field.getDeclaringClass()).isEmpty()) {
            return null;
        }
        List<Site> origins = Trace.origins(
                reach,
                receiverOf(site),
                origin -> origin instanceof Call call && call.owner().startsWith("java/")
                        ? List.of(call.receiver())
                        : null,
                ProxyFieldRule::endsTrace);
        return origins.stream().anyMatch(origin -> isProxy(reach, origin, site, field.getDeclaringClass()))
                ? field
                : null;
    }

    private static boolean isOfAnObject(int opcode) {
        return opcode == Opcodes.GETFIELD || opcode == Opcodes.PUTFIELD;
    }

    private static SourceValue receiverOf(Site site) {
        return site instanceof Call call ? call.receiver() : site.operand(site.opcode() == Opcodes.PUTFIELD ? 1 : 0);
    }

    /** A method that the proxy intercepts runs on the bean itself. {@link KotlinRule} checks default arguments, which a call may not use. */
    private static boolean endsTrace(Site argument) {
        Code method = argument.code();
        return method.name().endsWith(KotlinCode.DEFAULTS)
                || (((VarInsnNode) argument.instruction()).var == 0
                        && !method.is(Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL));
    }

    private boolean isProxy(Reach reach, Site origin, Site use, Class<?> type) {
        Field holder = reach.field(origin);
        if (holder != null) {
            return valuesOf(reach, holder).anyMatch(value -> type.isInstance(value) && AopUtils.isCglibProxy(value));
        }
        boolean fromSpring = origin instanceof Call call
                ? call.is(LOOKS_UP_BEAN)
                : origin.code().equals(use.code()) && isInjected(origin);
        return fromSpring && application.beansOf(type).stream().allMatch(AopUtils::isCglibProxy);
    }

    private boolean isInjected(Site origin) {
        Code method = origin.code();
        return origin.instruction() instanceof VarInsnNode argument
                && (argument.var > 0 || method.isStatic())
                && (BeanClasses.isAnnotated(method.annotations(), INJECTS)
                        || (method.name().equals("<init>")
                                && application.beanTypes().stream()
                                        .map(Type::getInternalName)
                                        .anyMatch(method.owner().name::equals)));
    }

    /** What the field holds in the beans, and in the objects that were followed. An injected list or map stands for its elements. */
    private Stream<?> valuesOf(Reach reach, Field field) {
        Stream<Object> inBeans = application.beansOf(field.getDeclaringClass()).stream()
                .map(bean -> Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean))
                .filter(field.getDeclaringClass()::isInstance)
                .flatMap(bean -> Stream.ofNullable(HeldObjects.valueOf(field, bean)));
        return Stream.concat(inBeans, reach.objects().valuesOf(field).stream())
                .flatMap(value -> Stream.concat(Stream.of(value), Collaborators.elementsOf(value).stream()));
    }
}
