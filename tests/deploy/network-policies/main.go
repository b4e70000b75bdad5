// Enforces network policies on one Node of the test cluster, with kube-router's controller. It is a test tool only.
package main

import (
	"log"
	"os"
	"sync"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	core "k8s.io/client-go/informers/core/v1"
	networking "k8s.io/client-go/informers/networking/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: network-policies KUBECONFIG SERVICE_RANGE")
	}
	client := must(kubernetes.NewForConfig(must(clientcmd.BuildConfigFromFlags("", os.Args[1]))))
	config := options.NewKubeRouterConfig()
	config.EnableIPv4 = true
	config.ClusterIPCIDRs = os.Args[2:]

	byNamespace := cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc}
	pods := core.NewPodInformer(client, "", 0, byNamespace)
	policies := networking.NewNetworkPolicyInformer(client, "", 0, byNamespace)
	namespaces := core.NewNamespaceInformer(client, 0, byNamespace)
	never := make(chan struct{})
	for _, informer := range []cache.SharedIndexInformer{pods, policies, namespaces} {
		go informer.Run(never)
		cache.WaitForCacheSync(never, informer.HasSynced)
	}

	tables, sets, err := netpol.NewIPTablesHandlers(config)
	if err != nil {
		log.Fatal(err)
	}
	controller := must(netpol.NewNetworkPolicyController(client, config, pods, policies, namespaces, &sync.Mutex{}, tables, sets))
	must(pods.AddEventHandler(controller.PodEventHandler))
	must(policies.AddEventHandler(controller.NetworkPolicyEventHandler))
	must(namespaces.AddEventHandler(controller.NamespaceEventHandler))

	heartbeats := make(chan *healthcheck.ControllerHeartbeat)
	var running sync.WaitGroup
	running.Add(1)
	go controller.Run(heartbeats, never, &running)
	for range heartbeats {
	}
}
