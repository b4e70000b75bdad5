/** The connectors from and to RabbitMQ, over AMQP 0-9-1. */
package io.penstock.connectors.rabbitmq;
