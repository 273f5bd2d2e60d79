package org.quorate.api.access;

import java.util.List;
import org.quorate.access.openid.OpenIdLogin;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;

/** {@code /access/openid}: logins at a provider. */
final class OpenIdMethods implements MethodSet {
  private static final String PATH = "/access/openid";
  private static final Type ADDRESS = Type.matching("https?://[!-~&&[^#]]{1,1000}");

  private final OpenIdLogin logins;
  private final LoginReply reply;

  OpenIdMethods(OpenIdLogin logins, LoginReply reply) {
    this.logins = logins;
    this.reply = reply;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            PATH + "/auth-url",
            "Get the authorization URL of an OpenID realm.",
            Parameters.builder()
                .required("realm", Type.matching("[A-Za-z][A-Za-z0-9._-]{1,31}"), "Realm ID")
                .required(
                    "redirect-url",
                    ADDRESS,
                    "URL to which the provider redirects the user after login")
                .build(),
            Permission.world(),
            Answering.with(String.class, this::address)),
        new Method(
            Verb.POST,
            PATH + "/login",
            "Complete an OpenID login and create a ticket.",
            Parameters.builder()
                .required("code", Type.text(1, 4096), "Authorization code from the provider")
                .required(
                    "state", Type.text(1, 1024), "State parameter from the provider's redirect")
                .required("redirect-url", ADDRESS, "The redirect URL that was passed to auth-url")
                .build(),
            Permission.world(),
            Answering.with(LoginAnswer.class, this::login)));
  }

  private String address(Call call) {
    return logins.authorizationUrl(call.string("realm"), call.string("redirect-url"));
  }

  private LoginAnswer login(Call call) {
    return reply.startSession(
        logins.authenticate(
            call.string("code"), call.string("state"), call.string("redirect-url"), call.client()));
  }
}
