package io.penstock.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.ConnectRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectJsonTest {
    private static ConnectRequest read(String json) throws IOException {
        byte[] bytes = ("CONNECT " + json.replace('\'', '"')).getBytes(StandardCharsets.UTF_8);
        return ConnectJson.read(bytes, 8, bytes.length - 8);
    }

    @Test
    void readsEveryFieldInAnyCase() throws IOException {
        assertThat(read("""
                {'Verbose':false,'pedantic':true,'echo':false,'tls_required':true,'nkey':'k','jwt':'j','sig':'s',
                 'auth_token':'t','USER':'u','pass':'p','name':'n','lang':'l','version':'v','protocol':1,
                 'other':{'user':['x']},'headers':true,'no_responders':false,'proxy_sig':'x'}"""))
                .usingRecursiveComparison()
                .isEqualTo(new ConnectRequest(
                        false, false, true, false, true, "k", "j", "s", "t", "u", "p", "n", "l", "v", 1, false, true,
                        false, "x"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{}", "{'user':'','pass':null,'protocol':null,'headers':null,'account':'','new_account':false}"})
    void absentFieldsHaveTheirDefaults(String json) throws IOException {
        assertThat(read(json))
                .usingRecursiveComparison()
                .isEqualTo(new ConnectRequest(
                        false, true, true, true, false, null, null, null, null, null, null, null, null, null, 0, false,
                        false, false, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'account':'A','new_account':false}", "{'new_account':true,'account':''}"})
    void notesAnAccount(String json) throws IOException {
        assertThat(read(json).hasAccount()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{'echo':1}", "{'protocol':1.5}", "{'protocol':'1'}", "{'user':7}"})
    void refusesOtherTypes(String json) {
        assertThatThrownBy(() -> read(json)).isInstanceOf(IOException.class).hasMessageStartingWith("CONNECT ");
    }
}
