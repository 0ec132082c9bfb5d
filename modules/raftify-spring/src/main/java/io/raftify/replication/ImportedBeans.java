package io.raftify.replication;

import io.raftify.replication.model.CheckedBean;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;

/** Registers the beans that {@link ImportReplicatedBean} declares. */
@NullMarked
final class ImportedBeans implements ImportBeanDefinitionRegistrar {

    @Override
    public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
        metadata.getMergedRepeatableAnnotationAttributes(
                        ImportReplicatedBean.class, ImportReplicatedBean.Container.class, false)
                .forEach(declared -> {
                    String name = declared.getString("name");
                    Class<?> type = declared.getClass("type");
                    AbstractBeanDefinition definition = BeanDefinitionBuilder.rootBeanDefinition(
                                    ImportedBeans.class, "create")
                            .addConstructorArgValue(name)
                            .addConstructorArgValue(type)
                            .addConstructorArgReference(ReplicatedBeans.BEAN_NAME)
                            .getBeanDefinition();
                    ((RootBeanDefinition) definition).setTargetType(type);
                    if (!registry.containsBeanDefinition(name)
                            || !definition.equals(registry.getBeanDefinition(name))) {
                        registry.registerBeanDefinition(name, definition);
                    }
                });
    }

    static <T> T create(String name, Class<T> type, ReplicatedBeans beans) {
        return type.cast(beans.parts().client.importBean(new CheckedBean(name, type)));
    }
}
