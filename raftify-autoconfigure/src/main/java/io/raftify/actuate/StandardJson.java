package io.raftify.actuate;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Answers a request with the parameter {@code json=standard} independently of the application's Jackson settings. The CLI and the
 * console use it. Other requests keep those settings, because scripts rely on them. With {@code json=standard-errors},
 * only a failure is answered that way. Internal to raftify.
 */
public final class StandardJson implements OperationInvokerAdvisor {

    private static final Set<String> ENDPOINTS = Set.of("raft", "raftbackups", "raftkeys", "raftlocks", "rafttimers");

    /** With a JSON type, a message converter of the application could serialize the bytes again. */
    private static final MimeType TYPE = MimeTypeUtils.TEXT_PLAIN;

    private final JsonMapper withNulls =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    /** Writes an {@link OperationResponseBody} as Spring Boot does by default. */
    private final JsonMapper withoutNulls = JsonMapper.builder()
            .changeDefaultPropertyInclusion(inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_NULL))
            .build();

    @Override
    public OperationInvoker apply(
            EndpointId id, OperationType type, OperationParameters parameters, OperationInvoker invoker) {
        if (!ENDPOINTS.contains(id.toLowerCaseString())) {
            return invoker;
        }
        return request -> switch (String.valueOf(request.getArguments().get("json"))) {
            case "standard" -> standard(invoke(invoker, request));
            case "standard-errors" -> standardIfFailed(invoke(invoker, request));
            default -> invoker.invoke(request);
        };
    }

    private WebEndpointResponse<?> standardIfFailed(WebEndpointResponse<?> response) {
        return response.getStatus() == WebEndpointResponse.STATUS_OK ? response : standard(response);
    }

    private WebEndpointResponse<Resource> standard(WebEndpointResponse<?> response) {
        Object body = response.getBody();
        JsonNode json = (body instanceof OperationResponseBody ? withoutNulls : withNulls).valueToTree(body);
        return new WebEndpointResponse<>(
                new ByteArrayResource(withNulls.writeValueAsBytes(json)), response.getStatus(), TYPE);
    }

    private static WebEndpointResponse<?> invoke(OperationInvoker invoker, InvocationContext request) {
        try {
            Object result = invoker.invoke(request);
            return result instanceof WebEndpointResponse<?> response ? response : new WebEndpointResponse<>(result);
        } catch (InvalidEndpointRequestException invalid) {
            return new WebEndpointResponse<>(
                    Map.of("detail", invalid.getReason()), WebEndpointResponse.STATUS_BAD_REQUEST);
        }
    }
}
