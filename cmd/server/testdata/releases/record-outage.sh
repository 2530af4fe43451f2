#!/usr/bin/env bash
# record-outage.sh PROGRAMS FILE has the programs of a release live through an outage, and packs what they leave
# on their disks into FILE. It needs root, curl and jq. released_outage_test.go says what must survive.
set -euo pipefail

# Namespaces of its own keep this machine's name and paths out of the data, and end all programs with the script.
if [ $$ != 1 ]; then
	PATH=$(realpath "$1"):$PATH exec unshare --uts --net --mount --pid --fork --kill-child "$0" >"$2"
fi
exec 3>&1 >&2
hostname localhost
ip link set lo up
mount -t tmpfs tmpfs /srv
cd /srv
export TMPDIR=/srv

password=Outage-in-the-county
declare -A host=([node-1]=127.88.0.1 [node-2]=127.88.0.2 [node-3]=127.88.0.3 [township]=127.88.0.4) pid token

# await COMMAND... repeats a command for up to a minute.
await() {
	for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.2; done
	echo "waited in vain for: $*"
	return 1
}

# at SERVER COMMAND... runs a command of guantong.
at() { guantong "$2" -config "$1.yaml" "${@:3}"; }

# api SERVER PATH OPTION... sends a request. The network has only this script's servers.
api() {
	curl -ksS --noproxy '*' --fail-with-body -H "Authorization: Bearer ${token[$1]-}" \
		-H "Content-Type: ${type:-application/json}" "https://${host[$1]}:8443/api/v1$2" "${@:3}"
}

shows() { api "$1" "$2" | grep "$3"; }
says() { "${@:2}" | grep "$1"; }
post() { api "$1" /messages -d "{\"to\": [$2], \"text\": \"$3\"${4-}}"; }
log_in() { token[$1]=$(api "$1" /login -d "{\"user\": \"admin\", \"password\": \"$2\"}" | jq -er .token); }

# configure SERVER NODE SITE NAME
configure() {
	cat >"$1.yaml" <<-END
		data: /srv/$1
		node: $2
		site: {number: $3, name: $4}
		console: {listen: "${host[$1]}:8443"}
		trust: {listen: ""}
		media: {listen: "${host[$1]}:8444"}
		telephone: {udp: "", tcp: "", tls: ""}
		nodes: {listen: "${host[$1]}:7400"}
		disk: {reserve: 16MB, warn: 32MB}
	END
}

start() {
	guantong serve -config "$1.yaml" >"$1.log" 2>&1 &
	pid[$1]=$!
	await at "$1" status
}

found() {
	local first
	first=$(at "$1" init -trial | awk '$2 == "admin" {print $4}')
	start "$1"
	await log_in "$1" "$first"
	api "$1" /me/password -d "{\"old\": \"$first\", \"new\": \"$password\"}"
	log_in "$1" "$password"
}

# cut_power NAME...
cut_power() {
	for name; do kill -9 "${pid[$name]}"; done
	for name; do wait "${pid[$name]}" || true; done
}

# attach SERVER TEXT uploads a file, and prints the member of a message that names it.
attach() {
	local file id
	file="\"name\": \"名单.txt\", \"type\": \"text/plain\", \"size\": $(printf %s "$2" | wc -c)"
	file+=", \"hash\": \"sha256:$(printf %s "$2" | sha256sum | cut -c-64)\""
	id=$(api "$1" /uploads -d "{$file}" | jq -er .id)
	type=application/octet-stream api "$1" "/uploads/$id" -X PATCH -H 'Upload-Offset: 0' --data-binary "$2" >&2
	echo ", \"attachments\": [{$file}]"
}

# record_is SERVER CONDITION ignores the exit status, which only says whether the server is well.
record_is() { jq -en "input.record | $2" < <(at "$1" status -json); }

# A county of three nodes, a township that it reaches only by a stick, and a field terminal.
for node in node-1 node-2 node-3; do configure $node $node 1 青川县; done
configure township node-1 2 东岭镇
found node-1
found township
for node in node-2 node-3; do
	at $node init -join "$(at node-1 token)"
	start $node
	await log_in $node "$password"
done
await record_is node-1 '[.nodes[] | select(.role == "voter")] | length == 3'
at node-1 site admit "$(at township site card)" wait
at township site admit "$(at node-1 site card)" wait
at township site place 331124100 under 1
at node-1 site share 10002 2
mkdir stick
for _ in 1 2 3; do
	at township courier export stick/for-1.gtc 1 && at node-1 courier import stick/for-1.gtc
	at node-1 courier export stick/for-2.gtc 2 && at township courier import stick/for-2.gtc
done
rm stick/*

api node-1 /units/10811 -X PUT -d '{"name": "山顶哨所", "kind": "terminal"}'
at node-1 field enrol 0811 credential "${host[node-1]}:7400" "${host[node-2]}:7400" "${host[node-3]}:7400"
guantong-field enrol -data terminal credential
guantong-field run -data terminal >terminal.log 2>&1 &
pid[terminal]=$!
post node-1 10811 哨所注意观察水位
terminal() { curl -sS --noproxy '*' -H "Authorization: Bearer $(cat terminal/api-token)" "http://127.0.0.1:7480/v1$1"; }
await says 哨所注意观察水位 terminal /messages

# An automatic backup, and an encrypted one as a stream.
post node-1 10001 备份之前的消息 "$(attach node-1 备份之前的名单)"
at node-1 backup now
mv node-1.backups backups
printf '0f%.0s' $(seq 32) >backup.key
at node-1 backup -to - -key backup.key >encrypted.backup

# Two nodes die. The third goes on, and so do the terminal and the township, until they lose their power too.
post node-1 10001 停电之前的消息
await shows node-3 /messages 停电之前的消息
cut_power node-1 node-2
await record_is node-3 '(.leader // "") == ""'
for i in $(seq 20); do post node-3 10001 "停电期间的消息 $i"; done
post node-3 10001 停电期间的附件 "$(attach node-3 停电期间的名单)"
api node-3 /alerts -d '{"text": "桥头有人被困", "lat": 28.46, "lon": 119.95}'
record_is node-3 '.held >= 22'
cut_power node-3
guantong-field send -data terminal 10000 哨所水位上涨
cut_power terminal
post township 10002 东岭镇道路中断
post township 10002 东岭镇转移名单 "$(attach township 东岭镇的名单)"
at township courier export stick/for-1.gtc 1

tar --create --sparse --exclude='*.sock' --owner=0 --group=0 --numeric-owner \
	node-1 node-2 node-3 terminal stick backups encrypted.backup backup.key | gzip -9n >&3
