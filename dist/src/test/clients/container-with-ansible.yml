# The life of a container, with the modules of community.general.
- hosts: localhost
  gather_facts: false
  vars:
    ansible_python_interpreter: /usr/bin/python3
    node: "{{ lookup('env', 'API_NODE', default=undef()) }}"
  module_defaults:
    community.general.proxmox: &access
      api_host: "{{ lookup('env', 'API_HOST', default=undef()) }}"
      api_user: "{{ lookup('env', 'API_TOKEN').split('!')[0] }}"
      api_token_id: "{{ lookup('env', 'API_TOKEN').split('!')[1] }}"
      api_token_secret: "{{ lookup('env', 'API_SECRET') }}"
      validate_certs: true
    community.general.proxmox_template: *access
  tasks:
    - name: Upload a template
      community.general.proxmox_template:
        node: "{{ node }}"
        src: "{{ lookup('env', 'API_TEMPLATE', default=undef()) }}"
    - name: Create
      community.general.proxmox: &container
        vmid: 920
        node: "{{ node }}"
        hostname: app
        ostemplate: local:vztmpl/busybox.tar.zst
        password: not a secret
        disk: "local:1"
        memory: 64
        cores: 1
        netif: {net0: "name=eth0,bridge=vmbr0,ip=192.0.2.8/24"}
        mounts: {mp0: "local:1,mp=/srv"}
        features: [nesting=1]
        unprivileged: true
        tags: [web]
      register: created
    - name: Create again, which changes nothing
      community.general.proxmox: *container
      register: again
    - name: Start
      community.general.proxmox: {vmid: 920, state: started}
      register: started
    - name: Restart
      community.general.proxmox: {vmid: 920, state: restarted}
    - name: Stop
      community.general.proxmox: {vmid: 920, state: stopped, force: true}
      register: stopped
    - name: Convert to a template, because this version of the module clones nothing else
      ansible.builtin.uri:
        url: "https://{{ lookup('env', 'API_HOST') }}:{{ lookup('env', 'API_PORT') }}/api2/json/nodes/{{ node }}/lxc/920/template"
        method: POST
        ca_path: "{{ lookup('env', 'REQUESTS_CA_BUNDLE') }}"
        headers: {Authorization: "PVEAPIToken={{ lookup('env', 'API_TOKEN') }}={{ lookup('env', 'API_SECRET') }}"}
    - name: Clone
      community.general.proxmox: {vmid: 921, clone: 920, clone_type: full, node: "{{ node }}", hostname: copy, storage: local}
    - name: Remove both
      community.general.proxmox: {vmid: "{{ item }}", state: absent, purge: true}
      loop: [920, 921]
      register: removed
    - name: Each step did what it reported
      ansible.builtin.assert:
        that: [created.changed, not again.changed, started.changed, stopped.changed, removed.results | map(attribute='changed') is all]
