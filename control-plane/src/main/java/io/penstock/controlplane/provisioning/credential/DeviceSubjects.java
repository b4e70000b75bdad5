package io.penstock.controlplane.provisioning.credential;

import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.TopicFilter;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Reads where an account's devices may publish, in the caller's transaction. */
@ApplicationScoped
public class DeviceSubjects {
    private final DeviceGroups groups;
    private final UserRepository users;

    public record Device(String id, String name, List<Topic> topics) {}

    /** A topic filter and the subjects that it stands for. */
    public record Topic(String filter, List<String> subjects) {}

    DeviceSubjects(DeviceGroups groups, UserRepository users) {
        this.groups = groups;
        this.users = users;
    }

    /** @param id null for any device */
    public List<Device> list(String account, String id, int most) {
        String all = "accountId = ?1 and groupId in ?2";
        List<String> groupIds = groups.ids(account);
        return (id == null
                        ? users.find(all + " order by id", account, groupIds)
                        : users.find(all + " and id = ?3", account, groupIds, id))
                .page(0, most).list().stream()
                        .map(user -> new Device(user.id, user.name, topics(user)))
                        .toList();
    }

    private static List<Topic> topics(UserEntity user) {
        return DeviceTopics.ofTags(UserTags.read(user.tags)).publish().stream()
                .map(filter -> new Topic(filter, subjects(filter)))
                .toList();
    }

    private static List<String> subjects(String filter) {
        try {
            return TopicFilter.parse(filter).patterns().stream()
                    .map(Subjects::toUtf8)
                    .toList();
        } catch (InvalidTopicException malformed) {
            // The routes of users accept any tag.
            return List.of();
        }
    }
}
