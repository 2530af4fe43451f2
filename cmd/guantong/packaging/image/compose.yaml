# Guantong 贯通 in a container. The steps are in manual/start/container.md; 中文见《管理员指南》“在容器中运行”.
#
# The container uses the host's network. Open these ports in the host's firewall 请在宿主机防火墙放行:
#
#   8443 TCP                     console, phones and API              调度台和手机
#   8443 UDP                     SPEECH of browsers and phones        调度台和手机的语音
#   8080 TCP                     the site's certificate               下载证书
#   5060 UDP and TCP, 5061 TCP   telephones and trunks (SIP)          电话信令
#   30000-30999 UDP              SPEECH of telephones (RTP)           电话的语音
#   7400 TCP and UDP             other servers and sites, with SPEECH 其他节点和站点，含语音
services:
  guantong:
    image: localhost/guantong:@TAG@
    container_name: guantong
    # Calls carry the server's address, and a bridge network would put in one that nobody can reach.
    network_mode: host
    volumes:
      # Both folders must belong to user 10001. The key that encrypts the data is best on a stick.
      - ./data:/data:z
      - /mnt/key:/mnt/key:z
      # Another disk for backups:
      # - /mnt/stick:/mnt/stick:z
    restart: always
    stop_grace_period: 90s
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    # This log goes with its container. The system's journal would keep the passwords that "setup" prints.
    logging:
      driver: json-file
      options: {max-size: 100m}
