package io.raftify.client.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerNameTrustTests {

    @ParameterizedTest
    @CsvSource(textBlock = """
            shop_app_1,     SHOP_APP_1,         true
            shop_app_1.net, shop_app_1.net.,    true
            *.shop_net,     app_1.shop_net,     true
            shop_app_1,     shop_app_10,        false
            shop.app_1,     shop_app_1,         false
            *,              shop_app_1,         false
            *.shop_net,     shop_net,           false
            *.shop_net,     a.app_1.shop_net,   false
            """)
    void nameMatchesOnlyItsHosts(String name, String host, boolean expected) {
        assertThat(ServerNameTrust.matches(name, host)).isEqualTo(expected);
    }
}
