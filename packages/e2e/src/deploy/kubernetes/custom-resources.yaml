# The fields of cert-manager and the Prometheus Operator that the chart may use. The API server rejects all others.
apiVersion: v1
kind: List
items:
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: certificates.cert-manager.io }
    spec:
      group: cert-manager.io
      scope: Namespaced
      names: { kind: Certificate, plural: certificates }
      versions:
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties:
                spec:
                  type: object
                  required: [secretName, issuerRef]
                  properties:
                    secretName: &string { type: string }
                    dnsNames: &strings { type: array, items: *string }
                    usages: *strings
                    issuerRef:
                      { type: object, required: [name], properties: { name: *string, kind: *string, group: *string } }
                    privateKey:
                      type: object
                      properties: { algorithm: *string, size: { type: integer }, rotationPolicy: *string }
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: servicemonitors.monitoring.coreos.com }
    spec:
      group: monitoring.coreos.com
      scope: Namespaced
      names: { kind: ServiceMonitor, plural: servicemonitors }
      versions:
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties:
                spec:
                  type: object
                  required: [selector, endpoints]
                  properties:
                    selector:
                      type: object
                      properties: { matchLabels: &map { type: object, additionalProperties: *string } }
                    endpoints:
                      type: array
                      items:
                        type: object
                        properties:
                          port: *string
                          scheme: *string
                          interval: *string
                          authorization:
                            type: object
                            properties:
                              credentials: &key { type: object, properties: { name: *string, key: *string } }
                          tlsConfig:
                            type: object
                            properties: { serverName: *string, ca: { type: object, properties: { secret: *key } } }
                          relabelings:
                            type: array
                            items:
                              type: object
                              properties:
                                action: *string
                                sourceLabels: *strings
                                separator: *string
                                targetLabel: *string
                                replacement: *string
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: prometheusrules.monitoring.coreos.com }
    spec:
      group: monitoring.coreos.com
      scope: Namespaced
      names: { kind: PrometheusRule, plural: prometheusrules }
      versions:
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties:
                spec:
                  type: object
                  properties:
                    groups:
                      type: array
                      items:
                        type: object
                        properties:
                          name: *string
                          rules:
                            type: array
                            items:
                              type: object
                              required: [expr]
                              properties:
                                { alert: *string, expr: *string, for: *string, labels: *map, annotations: *map }
