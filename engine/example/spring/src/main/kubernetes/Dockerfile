# After "mvn package", and with a copy of jvm.args in target:
# docker build -t ledger:1.0 -f src/main/kubernetes/Dockerfile target
FROM eclipse-temurin:25-jre
COPY jvm.args ledger-1.0.jar /opt/ledger/
USER 10001:10001
