package io.penstock.broker.mqtt;

/** What a client's CONNECT settles for the whole connection. Version 3.1.1 gets the defaults of version 5. */
record ClientTerms(
        boolean version5, String clientId, int receiveMaximum, long maxPacketBytes, boolean wantsProblemInformation) {}
