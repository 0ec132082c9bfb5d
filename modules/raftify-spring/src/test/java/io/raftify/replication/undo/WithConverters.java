package io.raftify.replication.undo;

import java.io.File;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.springframework.util.ReflectionUtils;

/**
 * Runs each test in a class loader that has the {@link LibraryConverters}. Converters belong to the class path, and other tests of this
 * module need these types to have none.
 */
@NullMarked
final class WithConverters implements InvocationInterceptor {

    private static final ClassLoader LOADER = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader());

    private static URL[] classPath() {
        Stream<URL> entries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(WithConverters::urlOf);
        return Stream.concat(entries, Stream.of(WithConverters.class.getResource("/undo/")))
                .toArray(URL[]::new);
    }

    private static URL urlOf(String entry) {
        try {
            return Path.of(entry).toUri().toURL();
        } catch (MalformedURLException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        invocation.skip();
        Thread thread = Thread.currentThread();
        ClassLoader former = thread.getContextClassLoader();
        thread.setContextClassLoader(LOADER);
        try {
            Class<?> tests = LOADER.loadClass(call.getTargetClass().getName());
            Method test = tests.getDeclaredMethod(call.getExecutable().getName());
            test.setAccessible(true);
            test.invoke(ReflectionUtils.accessibleConstructor(tests).newInstance());
        } catch (InvocationTargetException failure) {
            throw failure.getCause();
        } finally {
            thread.setContextClassLoader(former);
        }
    }
}
