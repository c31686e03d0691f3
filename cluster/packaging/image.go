package main

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// imageUser is the number of the user and of the group that the member runs as.
const imageUser = 65532

// entrypoints are all that the images differ in, by their repositories.
var entrypoints = map[string][]string{
	"gendac":         {"/usr/bin/gendac"},
	"gendac-witness": {"/usr/bin/gendac", "node", "--witness"},
}

// layer is the whole file system of an image.
func (r release) layer(p program) (v1.Layer, error) {
	var headers []tar.Header
	for _, dir := range []string{"etc", "etc/gendac", "run", "usr", "usr/bin", "usr/share", "usr/share/doc", "usr/share/doc/gendac", "var", "var/lib"} {
		headers = append(headers, tar.Header{Name: dir + "/", Mode: 0o755})
	}
	headers = append(headers,
		tar.Header{Name: "tmp/", Mode: 0o1777},
		tar.Header{Name: "run/gendac/", Mode: 0o750, Uid: imageUser, Gid: imageUser},
		tar.Header{Name: "var/lib/gendac/", Mode: 0o750, Uid: imageUser, Gid: imageUser},
	)
	all := p.installed()
	all["etc/passwd"] = fmt.Appendf(nil, "root:x:0:0::/:\ngendac:x:%[1]d:%[1]d::/var/lib/gendac:\n", imageUser)
	all["etc/group"] = fmt.Appendf(nil, "root:x:0:\ngendac:x:%d:\n", imageUser)
	for _, path := range slices.Sorted(maps.Keys(all)) {
		headers = append(headers, tar.Header{Name: path, Mode: int64(modeOf(all[path])), Size: int64(len(all[path]))})
	}
	var out bytes.Buffer
	archive := tar.NewWriter(&out)
	for _, h := range headers {
		h.ModTime = r.at
		if err := archive.WriteHeader(&h); err != nil {
			return nil, err
		}
		if _, err := archive.Write(all[h.Name]); err != nil {
			return nil, err
		}
	}
	if err := archive.Close(); err != nil {
		return nil, err
	}
	return tarball.LayerFromOpener(opener(out.Bytes()), tarball.WithCompressedCaching)
}

func opener(data []byte) tarball.Opener {
	return func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(data)), nil }
}

// image returns an archive as "docker load" reads it.
func (r release) image(repository, arch string, layer v1.Layer) ([]byte, error) {
	tag, err := name.NewTag(repository + ":" + r.version)
	if err != nil {
		return nil, err
	}
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: "linux", Architecture: arch, Created: v1.Time{Time: r.at}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Entrypoint: entrypoints[repository], User: fmt.Sprintf("%[1]d:%[1]d", imageUser), WorkingDir: "/",
			Env: []string{"PATH=/usr/local/bin:/usr/bin:/bin", "STATE_DIRECTORY=/var/lib/gendac", "RUNTIME_DIRECTORY=/run/gendac"},
			Labels: map[string]string{
				"org.opencontainers.image.description": summary,
				"org.opencontainers.image.source":      "https://" + module,
				"org.opencontainers.image.version":     r.version,
				"org.opencontainers.image.revision":    r.commit,
			},
		},
	})
	if err != nil {
		return nil, err
	}
	if image, err = mutate.Append(image, mutate.Addendum{Layer: layer, History: v1.History{Created: v1.Time{Time: r.at}}}); err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = tarball.Write(tag, image, &out)
	return out.Bytes(), err
}
