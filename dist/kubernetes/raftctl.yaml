# A cluster of three nodes with TLS:
#
#   raftctl cert secret
#   kubectl create secret generic raftctl --from-file=certs/cluster.secret
#   kubectl apply -f raftctl.yaml
#
# Push the image of dist/docker/ to a registry that the cluster reads, and write its name into this
# file. Each pod is a node with a volume of its own, and the pod's name is its id. The headless service
# gives each pod a host name, by which its peers reach it.
# To change the number of nodes, follow docs/operate/docker.md: the members have to change first.
apiVersion: v1
kind: Service
metadata:
  name: raftctl
  labels: {app: raftctl}
spec:
  clusterIP: None
  # Peers must find each other before there is a leader, so before any of them is ready.
  publishNotReadyAddresses: true
  selector: {app: raftctl}
  ports:
    - {name: client, port: 8080}
    - {name: http, port: 9090}
---
# A voluntary disruption, such as a node's drain, leaves a majority.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftctl
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: raftctl}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftctl
spec:
  serviceName: raftctl
  replicas: 3
  # All pods start at once, because a single one has no majority and never becomes ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: raftctl}
  template:
    metadata:
      labels: {app: raftctl}
    spec:
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: raftctl}
      containers:
        - name: node
          image: raftctl
          imagePullPolicy: IfNotPresent
          ports:
            - {name: client, containerPort: 8080}
            - {name: http, containerPort: 9090}
          env:
            - name: RAFTCTL_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: RAFTCTL_PEERS
              value: raftctl-0=raftctl-0.raftctl:8080,raftctl-1=raftctl-1.raftctl:8080,raftctl-2=raftctl-2.raftctl:8080
            - name: RAFTCTL_ENDPOINTS
              value: raftctl-0.raftctl:8080,raftctl-1.raftctl:8080,raftctl-2.raftctl:8080
            # The node issues its certificate from this file, and commands in the pod are administrators.
            - {name: RAFTCTL_SECRET_FILE, value: /secret/cluster.secret}
            # The names by which clients in other namespaces, or of the whole service, reach the pod.
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: RAFTCTL_TLS_HOST
              value: raftctl,raftctl.$(NAMESPACE),raftctl.$(NAMESPACE).svc,raftctl.$(NAMESPACE).svc.cluster.local,*.raftctl.$(NAMESPACE).svc,*.raftctl.$(NAMESPACE).svc.cluster.local
            # Not the root of the volume, because some file systems have a folder lost+found there.
            - {name: RAFTCTL_DATA_DIR, value: /data/node}
            # A pod that has lost its volume returns under its name, and gets the data from the others.
            - {name: RAFTCTL_REJOIN, value: "yes"}
          # A node answers only after it has loaded its data, which may take minutes. It has an hour.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secret, mountPath: /secret, readOnly: true}
      volumes:
        - name: secret
          secret: {secretName: raftctl, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
