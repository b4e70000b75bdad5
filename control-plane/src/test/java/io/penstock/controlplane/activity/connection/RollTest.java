package io.penstock.controlplane.activity.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

class RollTest {
    private final Roll roll = new Roll();

    private void answer(String json) throws JsonProcessingException {
        roll.add(new ObjectMapper().readTree(json.replace('\'', '"')));
    }

    @Test
    void waitsForTheNodesThatAnswersNameAndMergesTheirRows() throws Exception {
        answer("{'node':'a','peers':['b','c'],'data':{'total':5,'rows':[{'key':'3'},{'key':'1'}]}}");
        answer("{'node':'b','peers':['a','c'],'data':{'total':1,'rows':[{'key':'2'}]}}");
        assertThat(roll.isComplete()).isFalse();
        assertThat(roll.answers().missing()).containsExactly("c");

        answer("{'node':'c','peers':['a','b']}");

        assertThat(roll.isComplete()).isTrue();
        assertThat(roll.answers().total()).isEqualTo(6);
        assertThat(roll.answers().rows(true))
                .extracting(row -> row.key() + row.from().node())
                .containsExactly("3a", "2b", "1a");
    }

    @Test
    void waitsForAConnectedRegionAndOnlyNamesOneThatIsCutOff() throws Exception {
        answer("{'node':'a','cluster':'east','regions':{'west':true,'north':false}}");
        assertThat(roll.isComplete()).isFalse();

        answer("{'node':'a','cluster':'west','regions':{'east':true,'north':false}}");

        assertThat(roll.isComplete()).isTrue();
        assertThat(roll.answers().missing()).containsExactly("region north");
    }
}
