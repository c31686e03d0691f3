package node

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

// TestOurProtobufFilesLeaveOtherNamesToUsers: a program ends before main if two of its .proto files have one path, such as wire.proto.
func TestOurProtobufFilesLeaveOtherNamesToUsers(t *testing.T) {
	ours := 0
	for file := range protoregistry.GlobalFiles.RangeFiles {
		if !isOurs(file) {
			continue
		}
		ours++
		if want := strings.ReplaceAll(string(file.Package()), ".", "/") + "/"; !strings.HasPrefix(file.Path(), want) || !strings.HasPrefix(want, "gendac/") {
			t.Errorf("%s of package %s is registered outside of gendac/, or of its package's folder", file.Path(), file.Package())
		}
	}
	if ours < 25 {
		t.Errorf("only %d of our files are registered, so this test misses some", ours)
	}
}

func isOurs(file protoreflect.FileDescriptor) bool {
	return strings.HasPrefix(file.Options().(*descriptorpb.FileOptions).GetGoPackage(), "github.com/gendac/gendac/")
}
