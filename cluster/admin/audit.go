package admin

import (
	"context"
	"net/http"
	"net/url"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// stated adds to each request what the client says of its user.
type stated struct {
	http.RoundTripper
	by, why, token, member string
}

// RoundTrip implements http.RoundTripper.
func (s *stated) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := s.checkPlain(r); err != nil {
		if r.Body != nil {
			_ = r.Body.Close() // as a RoundTripper has to
		}
		return nil, err
	}
	r = r.Clone(r.Context())
	if s.token != "" {
		r.Header.Set("Authorization", "Bearer "+s.token)
	}
	if s.member != "" {
		r.Header.Set(adminwire.HeaderMember, s.member)
	}
	if s.by != "" || s.why != "" {
		r.Header.Set(adminwire.HeaderBy, url.PathEscape(adminwire.Short(s.by, adminwire.MaxBy)))
		r.Header.Set(adminwire.HeaderWhy, url.PathEscape(adminwire.Short(s.why, adminwire.MaxWhy)))
	}
	answer, err := s.RoundTripper.RoundTrip(r)
	if err == nil && wantsTLS(r, answer) {
		_ = answer.Body.Close()
		return nil, &neverSent{"it speaks TLS: put " + TLSPrefix + " before the address"}
	}
	return answer, err
}

// Calls returns the audit: the latest calls that could change something, through any member, oldest first.
func (c Client) Calls(ctx context.Context) ([]model.Call, error) {
	all, err := question(ctx, c, adminv1.NewAuditClient(c.rpc()).Calls, &adminv1.CallsRequest{})
	if err != nil {
		return nil, err
	}
	return readAll(c, all.GetCalls(), func(c *adminv1.Call) (model.Call, error) {
		return model.Call{
			At: adminwire.TimeOf(c.GetAt()), Caller: adminwire.CallerIn(c.GetCaller()), Procedure: c.GetProcedure(), Of: c.GetOf(), By: c.GetBy(), Why: c.GetWhy(),
			Result: c.GetResult(), More: int(c.GetMore()),
		}, nil
	})
}
