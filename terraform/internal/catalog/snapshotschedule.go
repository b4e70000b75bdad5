package catalog

import (
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// SnapshotSchedule takes snapshots of one stream or bucket at an interval.
var SnapshotSchedule = &engine.Kind{
	Name: "snapshot_schedule",
	Doc: "Takes snapshots of a stream or bucket at an interval and keeps the newest. Each counts as one stream and as storage of the account. " +
		"Destroying the schedule leaves its snapshots.",
	Collection:   "/v1/accounts/{account}/snapshot-schedules",
	Item:         "/v1/accounts/{account}/snapshot-schedules/{stream}",
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	NameAttr:     "stream",
	Identity:     []string{"account", "stream"},
	CreateSchema: "SnapshotScheduleCreate", PatchSchema: "SnapshotSchedulePatch", ObjectSchema: "SnapshotSchedule",
	DryRun:  true,
	Related: []string{"stream"},
	Example: "such as acme/prod/orders/ORDERS",
	Attrs: []kind.Attr{
		id("`<account>/<stream>`"),
		account(kind.Replaced, "schedule"),
		{Name: "stream", Type: kind.String, Mode: kind.Required, Change: kind.Replaced, Check: check.StreamName, Doc: "Name of a stream, or the `stream_name` of a bucket"},
		{Name: "every", Type: kind.Duration, Mode: kind.Required, Doc: "Time between runs, from `1h` to `744h`"},
		{Name: "start_at", Type: kind.Time, Mode: kind.Optional, Doc: "Time from which runs are counted, also a past one; without it the first run is one interval after the creation"},
		{Name: "keep", Type: kind.Int, Mode: kind.Required, Min: 1, Max: 100, Doc: "Snapshots that stay after a successful run"},
		unset(boolean("include_consumers", "Whether consumers and their positions are kept; the server's default is true for a stream and false for a bucket"), kind.ByServer),
		{Name: "last_snapshot", Type: kind.Object, Mode: kind.Computed, Volatile: true, Doc: "The snapshot of the last run; null before the first", Attrs: []kind.Attr{
			id("`snap_…`"),
			{Name: "state", Type: kind.String, Mode: kind.Computed, Doc: "`creating`, `ready` or `failed`"},
			{Name: "error", Type: kind.String, Mode: kind.Computed, Doc: "Why it failed"},
		}},
		createdAt(),
		timeouts(),
	},
}
