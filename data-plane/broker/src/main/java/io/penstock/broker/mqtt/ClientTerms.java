package io.penstock.broker.mqtt;

/**
 * What a client's CONNECT settles for the whole connection. Version 3.1.1 gets the defaults of version 5.
 *
 * @param bridge whether it sent Mosquitto's protocol level 0x84, which implies No Local and Retain As Published
 */
record ClientTerms(
        boolean version5,
        boolean bridge,
        String clientId,
        int receiveMaximum,
        long maxPacketBytes,
        boolean wantsProblemInformation) {
    ClientTerms withClientId(String id) {
        return new ClientTerms(version5, bridge, id, receiveMaximum, maxPacketBytes, wantsProblemInformation);
    }
}
