package io.penstock.admin.check;

/** What the check tries, and where the operator should look if that fails. */
enum Step {
    LOGIN(
            "make a login in Keycloak",
            "Check Keycloak's URL and certificate, and that realm apply ran with the control plane's client secret after Keycloak's last upgrade."),
    SIGN_IN(
            "sign in to the console",
            "Check the console's DNS name, load balancer and certificate, the console's client secret, and the control plane's log."),
    ACCOUNT("get an account", "Check that account-service runs and reaches its database and the nodes."),
    BILLING("read the plans", "Check that billing runs and shares its secret with the control plane."),
    CREDENTIAL("issue a credential", "Check account-service's log and its wrapping key."),
    STREAM("create a stream", "Check that enough nodes are ready, in different zones and with free storage."),
    PUBLISH("publish as a NATS client", "Check the DNS name, load balancer and certificate of the clients' address."),
    READ("read the stored message", "Check the logs of the control plane and the nodes."),
    DELETE_STREAM("delete the stream", "It will be purged with its account."),
    DELETE_TENANT(
            "delete the account and close the organisation", "The organisation stays, but nobody can sign in to it."),
    DELETE_LOGIN("delete the login", "Delete it in Keycloak. Nobody knows its password.");

    final String action;
    final String advice;

    Step(String action, String advice) {
        this.action = action;
        this.advice = advice;
    }
}
