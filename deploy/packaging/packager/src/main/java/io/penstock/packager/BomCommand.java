package io.penstock.packager;

import com.github.packageurl.MalformedPackageURLException;
import com.github.packageurl.PackageURL;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.cyclonedx.Version;
import org.cyclonedx.exception.ParseException;
import org.cyclonedx.generators.BomGeneratorFactory;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Dependency;
import org.cyclonedx.model.LicenseChoice;
import org.cyclonedx.model.Metadata;
import org.cyclonedx.model.license.Expression;
import org.cyclonedx.parsers.JsonParser;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Joins the bills of Maven and npm and a list of further components into one, and checks it against the schema. */
@Command(name = "bom")
final class BomCommand implements Callable<Integer> {
    private static final Version SCHEMA = Version.VERSION_16;

    @Option(names = "--release", required = true)
    private String release;

    @Option(names = "--components", required = true, description = "Lines of a package URL, a tab and a licence.")
    private Path others;

    @Option(names = "--into", required = true)
    private Path into;

    @Parameters
    private List<Path> bills;

    @Override
    public Integer call() throws Exception {
        Files.writeString(into, BomGeneratorFactory.createJson(SCHEMA, joined()).toJsonString());
        List<ParseException> faults = new JsonParser().validate(into.toFile(), SCHEMA);
        if (!faults.isEmpty()) {
            Files.delete(into);
            throw new ParseException("the bill of materials is not valid CycloneDX: "
                    + faults.getFirst().getMessage());
        }
        return 0;
    }

    private Bom joined() throws IOException, ParseException, MalformedPackageURLException {
        Component product = component("pkg:generic/penstock@" + release, "Apache-2.0");
        product.setType(Component.Type.APPLICATION);
        Dependency parts = new Dependency(product.getBomRef());
        Map<String, Component> components = new TreeMap<>();
        Map<String, Dependency> dependencies = new TreeMap<>(Map.of(parts.getRef(), parts));
        List<Component> direct = new ArrayList<>();
        for (Path file : bills) {
            Bom bill = new JsonParser().parse(file.toFile());
            direct.add(bill.getMetadata().getComponent());
            bill.getComponents().stream()
                    .filter(BomCommand::shipped)
                    .forEach(component -> components.putIfAbsent(component.getBomRef(), component));
            bill.getDependencies().forEach(dependency -> dependencies.putIfAbsent(dependency.getRef(), dependency));
        }
        for (String line : Files.readAllLines(others)) {
            String[] fields = line.split("\t", -1);
            direct.add(component(fields[0], fields[1]));
        }
        for (Component component : direct) {
            components.putIfAbsent(component.getBomRef(), component);
            parts.addDependency(new Dependency(component.getBomRef()));
        }
        Metadata metadata = new Metadata();
        metadata.setComponent(product);
        Bom bom = new Bom();
        bom.setSerialNumber("urn:uuid:" + UUID.randomUUID());
        bom.setMetadata(metadata);
        bom.setComponents(new ArrayList<>(components.values()));
        dependencies.keySet().removeIf(ref -> !components.containsKey(ref) && !ref.equals(parts.getRef()));
        for (Dependency dependency : dependencies.values()) {
            if (dependency.getDependencies() != null) {
                dependency.getDependencies().removeIf(needed -> !components.containsKey(needed.getRef()));
            }
        }
        bom.setDependencies(new ArrayList<>(dependencies.values()));
        return bom;
    }

    private static boolean shipped(Component component) {
        return component.getProperties() == null
                || component.getProperties().stream()
                        .noneMatch(property -> property.getName().equals("cdx:npm:package:development"));
    }

    private static Component component(String address, String licence) throws MalformedPackageURLException {
        // Debian's and Go's versions hold a plus sign, which a package URL must encode.
        PackageURL url = new PackageURL(address.replace("+", "%2B"));
        Component component = new Component();
        component.setType(Component.Type.LIBRARY);
        component.setGroup(url.getNamespace());
        component.setName(url.getName());
        component.setVersion(url.getVersion());
        component.setPurl(url);
        component.setBomRef(url.canonicalize());
        if (!licence.isEmpty()) {
            LicenseChoice choice = new LicenseChoice();
            choice.setExpression(new Expression(licence));
            component.setLicenses(choice);
        }
        return component;
    }
}
