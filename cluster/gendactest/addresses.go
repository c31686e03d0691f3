package gendactest

import (
	"cmp"
	"strings"
	"sync"
)

// reusedAddress is what the tally calls a process that has got the address of a former member.
const reusedAddress = "reuse-address"

// An addressPlan gives a new process of an open type the address of one that has ended for good, as a platform does with those of its pods.
// Every other member has the address of its name.
type addressPlan struct {
	mu      sync.Mutex
	free    []string
	taken   map[string]string // by name
	holders map[string]string // by address: the latest name
}

func (p *addressPlan) of(name string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.taken[name], addressOf(name))
}

func (p *addressPlan) holder(addr string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.holders[addr], strings.TrimSuffix(addr, memberPort))
}

func (p *addressPlan) release(name string) {
	addr := p.of(name)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.free = append(p.free, addr)
}

// take gives a name the address that was released last, if there is one.
func (p *addressPlan) take(name string) (addr string, reused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.free) == 0 {
		return "", false
	}
	if p.taken == nil {
		p.taken, p.holders = map[string]string{}, map[string]string{}
	}
	addr, p.free = p.free[len(p.free)-1], p.free[:len(p.free)-1]
	p.taken[name], p.holders[addr] = addr, name
	return addr, true
}

func (r *run) reuseAddress(name string) {
	if addr, reused := r.net.addresses.take(name); reused {
		r.judge.note("%s gets the address %s", name, addr)
		r.judge.mu.Lock()
		defer r.judge.mu.Unlock()
		r.judge.tally.struck[reusedAddress]++
	}
}
