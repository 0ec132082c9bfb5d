package io.raftify.cli;

import io.raftify.client.tls.ServerNameTrust;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The client and the URL with which a server is reached. The JDK's client rejects a host name such as {@code shop_app_1}, and Tomcat
 * rejects it in the Host header. Such a server is called by its IP address, and its certificate is still compared with the name.
 */
record HttpTarget(HttpClient client, URI url) {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The authority is a PEM file with certificates that are trusted instead of the machine's. */
    static HttpTarget of(URI url, @Nullable Path authority) {
        TrustManager trust = authority == null ? null : trusting(authority);
        String host = url.getRawAuthority().replaceFirst(":\\d*$", "");
        try {
            if (url.getHost() != null) {
                return new HttpTarget(client(trust), url);
            }
            String address = InetAddress.getByName(host).getHostAddress();
            String port = url.getRawAuthority().substring(host.length());
            return new HttpTarget(
                    client(new ServerNameTrust(trust == null ? null : List.of(trust), dialed -> host)),
                    URI.create(
                            url.getScheme() + "://" + (address.contains(":") ? "[" + address + "]" : address) + port));
        } catch (UnknownHostException unknown) {
            throw new Failure(
                    Failure.NO_ANSWER,
                    "No answer from " + url + ": the name " + host + " cannot be looked up. Check --at.");
        } catch (GeneralSecurityException unavailable) {
            throw new Failure(Failure.NO_ANSWER, "TLS is not available: " + unavailable);
        }
    }

    /** Begins a request for a path on this server, which may have a query. */
    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(url.resolve(path));
    }

    static TrustManager trusting(Path authority) {
        try (InputStream pem = Files.newInputStream(authority)) {
            return ServerNameTrust.trusting(
                    CertificateFactory.getInstance("X.509").generateCertificates(pem));
        } catch (IOException | GeneralSecurityException unusable) {
            throw new Failure(Failure.NO_ANSWER, "The certificates in " + authority + " cannot be used: " + unusable);
        }
    }

    private static HttpClient client(@Nullable TrustManager trust) throws GeneralSecurityException {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT);
        if (trust != null) {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            builder.sslContext(context);
        }
        return builder.build();
    }
}
