package descriptors

import "net"

// Latest returns a listener that keeps only its latest Share(most) connections open: each new one closes the oldest. So silent strangers
// neither keep a caller out nor use up the descriptors. It suits short requests. Only one goroutine may call Accept.
func Latest(l net.Listener, most int) net.Listener {
	return &latest{Listener: l, open: make([]net.Conn, Share(most))}
}

type latest struct {
	net.Listener
	open   []net.Conn
	oldest int
}

func (l *latest) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	if old := l.open[l.oldest]; old != nil {
		_ = old.Close() // usually its server has closed it already
	}
	l.open[l.oldest] = conn
	l.oldest = (l.oldest + 1) % len(l.open)
	return conn, nil
}
