# Gives the Job of the component managed-upgrades the members' pull Secrets, security context, placement and priority, and makes its
# Role work with a nameSuffix. A component cannot do this, because kustomize applies it before an overlay's patches and names.
# To use it, add `transformers: [../../transformers/upgrade-job]` to your outermost overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - steps.yaml
