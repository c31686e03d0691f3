// Package orchestrators tests the manifests of cluster/packaging against real Kubernetes and Nomad servers. The release check runs Kubernetes.
// It needs root, and gendac, examples/accounts, consul, etcd, kube-apiserver, kube-controller-manager, nomad and openssl on the PATH. Nomad must be an
// open-source release, such as conda-forge's 1.6.3:
//
//	go test -timeout 1h -tags orchestrators -exec "unshare --net --pid --fork --mount-proc" ./bench/orchestrators
package orchestrators
