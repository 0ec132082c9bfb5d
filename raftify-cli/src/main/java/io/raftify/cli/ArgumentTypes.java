package io.raftify.cli;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the arguments of every subcommand by their type. */
final class ArgumentTypes {

    private static final Pattern DURATION_PART =
            Pattern.compile("\\G(\\d{1,9})\\h*(ms|s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:ours?)?|d(?:ays?)?)\\h*");

    private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+|\\[.+])(?::(\\d{1,5})?)?");

    /** A century. Deadlines are computed in nanoseconds, which overflow after 292 years. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private ArgumentTypes() {}

    /** Applies to the subcommands that are already added. */
    static void register(CommandLine line) {
        line.registerConverter(String.class, ArgumentTypes::text);
        line.registerConverter(URI.class, ArgumentTypes::url);
        line.registerConverter(Path.class, ArgumentTypes::path);
        line.registerConverter(Duration.class, ArgumentTypes::duration);
        line.registerConverter(int.class, ArgumentTypes::smallNumber);
        line.registerConverter(Integer.class, ArgumentTypes::smallNumber);
        line.registerConverter(long.class, ArgumentTypes::number);
        line.registerConverter(Long.class, ArgumentTypes::number);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setSubcommandsCaseInsensitive(true);
    }

    /** The JVM replaces the bytes of an argument that the locale cannot decode. */
    private static String text(String typed) {
        if (typed.indexOf(0xfffd) >= 0 && !"UTF-8".equals(System.getProperty("sun.jnu.encoding"))) {
            throw new TypeConversionException(
                    "it has characters that this locale cannot represent. Set LC_ALL=C.UTF-8.");
        }
        return typed;
    }

    /** The result may lack a host: only a subcommand that connects rejects that, with {@link #requireAddress}. */
    static URI url(String typed) {
        String text = unquote(typed).replaceFirst("^:?(\\d{1,5})$", "localhost:$1");
        try {
            return new URI(text.isEmpty() || text.contains(":/") ? text : "http://" + text);
        } catch (URISyntaxException malformed) {
            throw new TypeConversionException(
                    malformed.getReason() + ". Use HOST:PORT or a URL such as http://localhost:8080.");
        }
    }

    /** Returns host and port, without any credentials. */
    static String requireAddress(String option, URI url) {
        String address = Objects.toString(url.getAuthority(), "").replaceFirst(".*@", "");
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches() || (parts.group(2) != null && !isPort(Integer.parseInt(parts.group(2))))) {
            throw new Failure(
                    CommandLine.ExitCode.USAGE,
                    option + " needs the address of one member, but has '" + address
                            + "'. Use HOST:PORT or a URL, with an IPv6 address in brackets.");
        }
        return address;
    }

    private static boolean isPort(int number) {
        return number >= 1 && number <= 65_535;
    }

    /** Shells do not expand the tilde in {@code --ca=~/file} or in quotes. A file under the literal name takes precedence. */
    static Path path(String typed) {
        if (typed.isBlank()) {
            throw new TypeConversionException(
                    "the path is empty. Check for an unset variable, or use '.' for this directory.");
        }
        try {
            Path literal = Path.of(text(typed));
            if (Files.exists(literal)) {
                return literal;
            }
            if (typed.matches("(?s).*(\\$\\{\\w+}|\\$\\(\\w+\\)).*|(\\$\\w+|%\\w+%)[/\\\\].*")) {
                throw new TypeConversionException("'" + typed + "' contains a variable that the shell did not expand.");
            }
            return literal.startsWith("~") ? Path.of(System.getProperty("user.home") + typed.substring(1)) : literal;
        } catch (InvalidPathException invalid) {
            throw new TypeConversionException("'" + typed + "' is not a path: " + invalid.getReason() + ".");
        }
    }

    /** A number without a unit is seconds. */
    static Duration duration(String typed) {
        String text = unquote(typed).toLowerCase(Locale.ROOT);
        if (text.matches("[-+]?\\d+")) {
            return Duration.ofSeconds(Math.max(0, Math.min(number(text), LONGEST.toSeconds())));
        }
        Matcher part = DURATION_PART.matcher(text).region(text.startsWith("pt") ? 2 : 0, text.length());
        Duration total = Duration.ZERO;
        while (part.find()) {
            total = total.plus(Long.parseLong(part.group(1)), unit(part.group(2)));
            if (part.end() == text.length()) {
                return total.compareTo(LONGEST) > 0 ? LONGEST : total;
            }
        }
        throw new TypeConversionException(
                "'" + typed + "' is not a duration. Use whole numbers, as in 90, 90s or 1m30s.");
    }

    private static ChronoUnit unit(String name) {
        return switch (name.charAt(0)) {
            case 's' -> ChronoUnit.SECONDS;
            case 'm' -> name.equals("ms") ? ChronoUnit.MILLIS : ChronoUnit.MINUTES;
            case 'h' -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
        };
    }

    private static long number(String typed) {
        String text = typed.strip();
        try {
            return Long.parseLong(text.matches("[1-9]\\d{0,2}([_,]\\d{3}){1,6}") ? text.replaceAll("\\D", "") : text);
        } catch (NumberFormatException malformed) {
            throw new TypeConversionException("'" + typed + "' is not a whole number, or is too large.");
        }
    }

    private static int smallNumber(String typed) {
        long number = number(typed);
        if (number != (int) number) {
            throw new TypeConversionException(
                    "'" + typed + "' is out of range. The maximum is " + Integer.MAX_VALUE + ".");
        }
        return (int) number;
    }

    /** Removes the quotes that environment files and cmd.exe pass on. */
    static String unquote(String typed) {
        return typed.strip().replaceFirst("(?s)^([\"'])(.*)\\1$", "$2");
    }

    /** A duration in seconds, rounded up. */
    static final class Seconds implements ITypeConverter<Long> {

        @Override
        public Long convert(String typed) {
            return duration(typed).plusMillis(999).toSeconds();
        }
    }
}
