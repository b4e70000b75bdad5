package io.penstock.applications;

import io.nats.client.Connection;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A Spring Boot application, whose connection nats-spring makes from {@code application.properties}. */
@SpringBootApplication
public class SpringBoot {
    public static void main(String[] args) {
        SpringApplication.run(SpringBoot.class, args).close();
    }

    @Bean
    ApplicationRunner runner(Connection connection) {
        return _ -> SimplifiedApi.run(connection);
    }
}
