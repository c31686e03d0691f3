// Package dictclient gives programs outside the cluster the writes, reads and watches of package gdict, with the same types and
// errors. It uses the admin API of any member, and reaches the cluster's own dictionary or one of Node.OpenDict. Begin with [New].
//
// Name several members. When one is lost, or knows no leader, the client goes on at the next one. A write that gets no answer is sent
// again, and is still done at most once; a watch goes on where it was, without gap or repeat.
package dictclient
