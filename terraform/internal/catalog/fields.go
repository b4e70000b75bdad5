package catalog

import (
	"cmp"
	"slices"

	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// fromAPI gives the attributes of a table of fields_gen.go. A note adds what the API document does not say about the field
// of its name, such as the provider's wording or a check; a field needs none. The remedy is that of refused changes.
func fromAPI(fields []kind.Attr, remedy string, notes []kind.Attr) []kind.Attr {
	for _, note := range notes {
		if _, ok := kind.Find(fields, note.Name); !ok {
			panic("the API document has no field " + note.Name)
		}
	}
	remedies := map[kind.Change]string{kind.Refused: remedy, kind.OneWay: oneWay}
	attrs := slices.Clone(fields)
	for i := range attrs {
		a := &attrs[i]
		note, _ := kind.Find(notes, a.Name)
		a.Doc = cmp.Or(note.Doc, a.Doc)
		a.Type = cmp.Or(note.Type, a.Type)
		a.Unset = cmp.Or(note.Unset, a.Unset)
		a.Min, a.Max = cmp.Or(note.Min, a.Min), cmp.Or(note.Max, a.Max)
		a.Remedy = cmp.Or(note.Remedy, remedies[a.Change])
		a.Check, a.ExcludedBy, a.Droppable = note.Check, note.ExcludedBy, note.Droppable
		a.Attrs = fromAPI(a.Attrs, remedy, note.Attrs)
	}
	return attrs
}
