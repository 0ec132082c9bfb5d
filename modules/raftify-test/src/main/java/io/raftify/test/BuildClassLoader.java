package io.raftify.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Loads another build of the application. It hides the current build, whose new beans a component scan would otherwise find. */
@NullMarked
final class BuildClassLoader extends URLClassLoader {

    static {
        registerAsParallelCapable();
    }

    private final String application;
    private final String hidden;

    /** @param current the application class of the current build */
    BuildClassLoader(List<Path> classPath, Class<?> current) {
        super(classPath.stream().map(BuildClassLoader::url).toArray(URL[]::new), current.getClassLoader());
        this.application = current.getName();
        String file = fileOf(application);
        String location = Objects.requireNonNull(getParent().getResource(file)).toString();
        // Counts segments, because the URL escapes some characters of the name.
        for (long segments = file.chars().filter(each -> each == '/').count(); segments >= 0; segments--) {
            location = location.substring(0, location.lastIndexOf('/'));
        }
        this.hidden = location + "/";
    }

    private static URL url(Path path) {
        try {
            return path.toUri().toURL();
        } catch (MalformedURLException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    Class<?> applicationClass() {
        try {
            return loadClass(application);
        } catch (ClassNotFoundException missing) {
            throw new IllegalArgumentException(
                    "Cannot load an application version: " + List.of(getURLs()) + " has no class " + application
                            + ". Pass a plain jar or a directory of classes, not an executable jar.",
                    missing);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String file = fileOf(name);
            return findResource(file) != null || isHidden(getParent().getResource(file))
                    ? findClass(name)
                    : super.loadClass(name, resolve);
        }
    }

    @Override
    public @Nullable URL getResource(String name) {
        URL own = findResource(name);
        URL first = getParent().getResource(name);
        if (own != null && name.endsWith(".class")) {
            return own;
        }
        // Test resources precede those of the application, as they do for the current build.
        if (first != null && !isHidden(first)) {
            return first;
        }
        return resources(name).findFirst().orElse(null);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> found = Collections.list(findResources(name));
        getParent().resources(name).filter(each -> !isHidden(each)).forEach(found::add);
        return Collections.enumeration(found);
    }

    private boolean isHidden(@Nullable URL resource) {
        return resource != null && resource.toString().startsWith(hidden);
    }
}
