package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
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
 * fields are null or zero. The start can fail on these, so the rule reports only a receiver that is known to be a proxy.
 */
@NullMarked
record ProxyFieldRule(Application application, Collaborators source) {

    private static final Pattern LOOKS_UP_BEAN = Pattern.compile("org/springframework/\\S+ get(Object|Bean|If)");
    private static final Pattern UNWRAPS = Pattern.compile("org/springframework/(aop|test)/\\S+ get\\w*Target");
    private static final String CALLS = ".*/(PostConstruct|Inject|Autowired|Bean|Scheduled|\\w*(Mapping|Listener));";
    private static final Pattern CALLBACK =
            Pattern.compile("afterPropertiesSet\\(\\)V|run\\((\\[Ljava/lang/String|\\S+/ApplicationArguments);\\)V");
    private static final String INJECTS = "Lorg/springframework/\\S+/(Bean|Autowired);";

    /** The methods of all beans, such as controllers, that use a field or a final method of a replicated bean other than {@code this}. */
    List<Signature> suspects() {
        Set<String> notIntercepted = application.replicatedBeans().stream()
                .flatMap(bean -> Stream.of(ReflectionUtils.getAllDeclaredMethods(bean.type())))
                .filter(method -> source.code().contains(method.getDeclaringClass())
                        && (method.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE)) != 0
                        && !method.isSynthetic())
                .map(Method::getName)
                .collect(Collectors.toSet());
        Predicate<AbstractInsnNode> isSuspect = each -> each instanceof MethodInsnNode call
                ? call.getOpcode() != Opcodes.INVOKESTATIC
                        && source.state().isOfABean(call.owner)
                        && notIntercepted.contains(call.name)
                : each instanceof FieldInsnNode field
                        && isOfAnObject(field.getOpcode())
                        && source.state().isOfABean(field.owner);
        return methodsOfBeans((file, method) -> Instructions.of(method).anyMatch(isSuspect)
                && source.files().code(file, method).sites().stream()
                        .anyMatch(site -> isSuspect.test(site.instruction())
                                && !site.code().isThis(site.receiver())));
    }

    /** The methods of all beans that Spring calls, such as a constructor, a listener or the handler of a request. */
    List<Signature> calledBySpring() {
        return methodsOfBeans((file, method) -> BeanClasses.isAnnotated(method.visibleAnnotations, CALLS)
                || CALLBACK.matcher(method.name + method.desc).matches()
                || (method.name.equals("<init>")
                        && Instructions.methods(file, "<init>").count() == 1));
    }

    private List<Signature> methodsOfBeans(BiPredicate<ClassNode, MethodNode> wanted) {
        return application.beanTypes().stream()
                .filter(source.code()::contains)
                .flatMap(type -> Stream.ofNullable(source.files().find(Type.getInternalName(type), type))
                        .flatMap(file -> file.methods.stream().filter(method -> wanted.test(file, method)))
                        .map(method -> new Signature(type, method.name, method.desc, false)))
                .toList();
    }

    /** Describes the uses of a field on a proxy, by the replicated bean that has the field, or else by the first one. */
    Map<Class<?>, Set<String>> usesIn(Reach... reaches) {
        List<Class<?>> beans = application.replicatedTypes();
        Map<Class<?>, Set<String>> found = new LinkedHashMap<>();
        for (Reach reach : reaches) {
            reach.sites().forEach(site -> {
                Field field = fieldAt(reach, site);
                if (field != null) {
                    Class<?> bean = beans.stream()
                            .filter(field.getDeclaringClass()::isAssignableFrom)
                            .findFirst()
                            .orElse(beans.get(0));
                    String use = site.code().describe(false) + (site.isAssignment() ? " assigns " : " reads ");
                    found.computeIfAbsent(bean, none -> new LinkedHashSet<>())
                            .add(site.place() + ", " + use + WriteRule.nameOf(field));
                }
            });
        }
        return found;
    }

    /** The field that the instruction uses on a proxy; null if there is none. */
    private @Nullable Field fieldAt(Reach reach, Site site) {
        Field field = isOfAnObject(site.opcode()) ? reach.field(site) : null;
        if (field == null || application.beansOf(field.getDeclaringClass()).isEmpty()) {
            return null;
        }
        List<Site> origins = new Trace(reach, site.receiver(), ProxyFieldRule::endsTrace)
                .origins(call -> !call.isStatic() && call.owner().startsWith("java/"));
        if (origins.stream().anyMatch(origin -> origin instanceof Call call && call.is(UNWRAPS))) {
            // The code tells the proxy from the bean, and the trace does not follow conditions.
            return null;
        }
        return origins.stream().anyMatch(origin -> isProxy(reach, origin, site, field.getDeclaringClass()))
                ? field
                : null;
    }

    private static boolean isOfAnObject(int opcode) {
        return opcode == Opcodes.GETFIELD || opcode == Opcodes.PUTFIELD;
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
                .flatMap(value -> Stream.concat(Stream.of(value), source.contentOf(value).stream()));
    }
}
