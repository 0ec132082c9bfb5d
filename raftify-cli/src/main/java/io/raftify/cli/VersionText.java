package io.raftify.cli;

import static java.util.Objects.requireNonNullElse;

import io.raftify.internal.ProductVersion;
import picocli.CommandLine.IVersionProvider;
import tools.jackson.databind.JsonNode;

/** Formats the version of the CLI or of a member. */
final class VersionText implements IVersionProvider {

    /** Scripts rely on a single line whose second word is the version. */
    @Override
    public String[] getVersion() {
        return new String[] {"raftify " + format(ProductVersion.readBeside(VersionText.class))};
    }

    /** Formats the status field {@code raftify}. */
    static String ofMember(JsonNode field) {
        return format(new ProductVersion(
                field.path("version").stringValue(null), field.path("commit").stringValue(null)));
    }

    private static String format(ProductVersion product) {
        return requireNonNullElse(product.version(), "unknown") + " (commit "
                + requireNonNullElse(product.commit(), "unknown") + ")";
    }
}
