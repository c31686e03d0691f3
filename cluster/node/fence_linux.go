package node

import "syscall"

// endWithParent has a command killed when this process dies: nobody would be left to cancel it when its target returns.
func endWithParent(attr *syscall.SysProcAttr) { attr.Pdeathsig = syscall.SIGKILL }
