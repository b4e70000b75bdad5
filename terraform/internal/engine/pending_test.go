package engine

import (
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
)

// What one workspace made is not another's, however the workspace was chosen.
func TestUnfinishedCreatesBelongToAWorkspace(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("TF_WORKSPACE", "")
	t.Setenv("TF_DATA_DIR", "")
	t.Chdir(t.TempDir())
	body := api.Object{"name": "SHARED"}
	openPending().begin("/streams", body)
	if !openPending().has("/streams", body) {
		t.Fatal("an unfinished create is forgotten")
	}
	if err := os.Mkdir(".terraform", 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(".terraform", "environment"), []byte("other"), 0o600); err != nil {
		t.Fatal(err)
	}
	if openPending().has("/streams", body) {
		t.Error("the workspace \"other\" takes what \"default\" began")
	}
	if err := os.WriteFile(filepath.Join(".terraform", "environment"), []byte("default"), 0o600); err != nil {
		t.Fatal(err)
	}
	if !openPending().has("/streams", body) {
		t.Error("back in \"default\" its create is forgotten")
	}
}

// Whatever a reader can see while a note is written, a kill can leave behind.
func TestANoteIsWholeAtEveryMoment(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	body := api.Object{"name": "S"}
	writer := openPending()
	hash, key := writer.begin("/streams", body)
	var written atomic.Bool
	go func() {
		defer written.Store(true)
		for range 500 {
			writer.made(hash, key, "id")
		}
	}()
	lost := 0
	for !written.Load() {
		content, _ := os.ReadFile(filepath.Join(writer.folder, hash))
		if !strings.Contains(string(content), key) {
			lost++
		}
	}
	if lost > 0 {
		t.Errorf("the key was missing %d times", lost)
	}
}
