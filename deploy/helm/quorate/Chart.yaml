apiVersion: v2
name: quorate
description: Managed Talos control planes for many tenants
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: '>=1.30.0-0'
