package org.quorate.cluster.acme.client;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a CA says about itself (RFC 8555, section 7.1.1). */
public record AcmeMetadata(
    @JsonProperty("termsOfService") @Nullable String termsOfService,
    @Nullable String website,
    @JsonProperty("caaIdentities") List<String> caaIdentities,
    @JsonProperty("externalAccountRequired") boolean externalAccountRequired) {}
