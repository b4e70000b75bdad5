RegistryNames: {type: array, items: {type: string}}
RegistryNumber: {type: integer, format: int64}
RegistryNumbers: {type: array, items: {type: integer, format: int64}}
RegistryText: {description: 'The schema itself, not quoted. For Protobuf this is not JSON.'}
RegistryVersions: {type: array, items: {$ref: '#/components/schemas/RegistryVersion'}}
RegistrySubjectVersions: {type: array, items: {$ref: '#/components/schemas/RegistrySubjectVersion'}}
